using System.Text.Json.Nodes;

namespace MgrPlatform.Commands;

/// <summary>How well the arguments match a signature.</summary>
internal enum MatchOutcome
{
    Fits,
    OtherWords,
    TooFew,
    Missing,
    Wrong,
}

/// <summary>The result of matching arguments against one signature.</summary>
internal sealed record SignatureMatch(MatchOutcome Outcome, JsonObject? Command, string Error)
{
    /// <summary>The message of Ceph's CLI for <see cref="Error"/>, if known.</summary>
    internal string? CephCliError { get; init; }

    /// <summary>What Ceph's CLI prints before the error: why a leftover token did not match an argument.</summary>
    internal string CephCliRemark { get; init; } = "";

    /// <inheritdoc cref="CommandBinding.HasOptionalByPosition"/>
    internal bool HasOptionalByPosition { get; init; }

    internal static SignatureMatch Fail(MatchOutcome outcome, string error) => new(outcome, null, error);
}
