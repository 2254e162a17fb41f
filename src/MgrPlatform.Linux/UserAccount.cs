namespace MgrPlatform.Linux;

/// <summary>An entry of the host's user database.</summary>
/// <param name="Group">The user's primary group.</param>
public sealed record UserAccount(string? Name, uint Id, uint Group, string? Home);
