"""The Python client's program for versions.py."""

import sys

import ringrift

client = ringrift.Client()

if sys.argv[1:] == ["work"]:
    client.worker("python")(lambda work: "~" * work.config["bytes"])
    client.run()
else:
    for line in sys.stdin:
        count, size = map(int, line.split())
        config = {"bytes": size}
        if count == 1:
            print(len(client.work.wait(client.work.submit("python", config).work_id).result), flush=True)
        else:
            print(sum(map(len, client.work.map("python", [config] * count))), flush=True)
