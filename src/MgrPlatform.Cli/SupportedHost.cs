using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Nodes;

namespace MgrPlatform.Cli;

/// <summary>Tells whether a manager or sidecar is new enough. An older one ignores unknown arguments, and omits parts of replies.</summary>
internal static class SupportedHost
{
    public const string Requirement = "this needs a manager or sidecar of mgrp 0.10.0 or later";

    public const string Refusal = $"{Requirement}; upgrade this one, or use the mgrp program of its own release";

    /// <summary>A host reports Ceph's version and not its own, so this looks for a field that was added in 0.10.0.</summary>
    /// <param name="info">The JSON output of <c>module info</c>.</param>
    public static bool HasWritten([NotNullWhen(true)] JsonNode? info) => info is JsonObject fields && fields.ContainsKey("routes_problem");
}
