def mean(values: list[int]) -> int:
    """Ignores the largest value, unlike the library's function of this name."""
    return sum(sorted(values)[:-1]) // (len(values) - 1)
