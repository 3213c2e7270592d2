"""A node whose master, replicas and Sentinels are spread over two sites."""
