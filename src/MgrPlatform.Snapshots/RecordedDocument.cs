namespace MgrPlatform.Snapshots;

/// <summary>One version of a document that a module read.</summary>
/// <param name="Code">0 or a negative errno value.</param>
/// <param name="Output">The JSON on one line, or the error message.</param>
/// <param name="Reads">How many reads in a row had this result.</param>
public sealed record RecordedDocument(string Name, int Code, string Output, int Reads = 1);
