namespace System.Formats.Tar;

/// <summary>The framework's own copy of this assembly lacks this type.</summary>
public sealed class NewerCopy;
