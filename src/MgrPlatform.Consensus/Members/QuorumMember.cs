namespace MgrPlatform.Consensus.Members;

/// <summary>A member of the monmap.</summary>
/// <param name="Address">A string that uniquely identifies the address. It is compared but never parsed.</param>
public sealed record QuorumMember(string Name, string Address);
