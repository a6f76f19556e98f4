"""Many work items at once: submitting them in batches, following their ends, and changing them together."""
