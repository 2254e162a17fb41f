namespace MgrPlatform.Placement;

/// <summary>A row of <c>config dump</c>.</summary>
public sealed record StoredOption(string Section, string Mask, string Name, string Value);
