"""RingRift's empty job, in a worker with default settings."""

import ringrift

client = ringrift.Client()


@client.worker("nothing")
def nothing(work: ringrift.Work) -> int:
    return int(work.config["number"])


client.run()
