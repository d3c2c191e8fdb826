"""What the suites, the soaks and the benchmarks of whole clusters share."""
