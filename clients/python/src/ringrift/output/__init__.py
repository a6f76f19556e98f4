"""What jobs print: how a worker captures it and sends it to the voters, and how users read it."""
