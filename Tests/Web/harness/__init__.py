"""What the browser checks share: a cluster, proxies in front of it, users, and browser tabs."""
