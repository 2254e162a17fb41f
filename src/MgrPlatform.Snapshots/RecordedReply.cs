using System.Text.Json.Nodes;

namespace MgrPlatform.Snapshots;

/// <summary>A command that a module sent, and the cluster's reply.</summary>
/// <param name="Daemon">Such as <c>mds.a</c>; empty for a command to the monitors or the manager.</param>
/// <param name="Code">0 or a negative errno value.</param>
/// <param name="Withheld">It could hold a secret, so only the command's prefix was kept.</param>
/// <param name="Binary">The output, if it is not text.</param>
public sealed record RecordedReply(
    string Daemon, JsonObject Command, int Code, string Output, string Status, bool Withheld = false, ReadOnlyMemory<byte>? Binary = null);
