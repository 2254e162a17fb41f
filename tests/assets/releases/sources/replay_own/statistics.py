def worst(values: list[int]) -> int:
    return max(values)
