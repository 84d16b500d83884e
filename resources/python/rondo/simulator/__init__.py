"""Runs a torch.distributed script as the ranks of a simulated cluster. Scripts never import this package."""
