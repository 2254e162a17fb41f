namespace MgrPlatform.Modules.Runs.Sandbox;

/// <summary>An operation that a sandbox denied.</summary>
/// <param name="Operation">Completes "the sandbox does not allow the module to".</param>
/// <param name="Grant">What to add to the sandbox; null when nothing allows the operation.</param>
/// <param name="Note">Follows the grant, or takes its place.</param>
internal sealed record Denial(string Operation, string? Grant, string Note = "");
