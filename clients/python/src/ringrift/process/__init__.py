"""Child processes that can be stopped with everything they started, and that never outlive this process."""
