namespace MgrPlatform.Modules.Data.Basics;

/// <summary>A route's response to an author's tool.</summary>
/// <param name="Headers">With lowercase names.</param>
/// <param name="Body">The caller disposes it. A read throws an <see cref="IOException"/> if the module's stream was aborted.</param>
public sealed record ToolResponse(int Status, IReadOnlyDictionary<string, string> Headers, Stream Body);
