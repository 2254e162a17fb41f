namespace MgrPlatform.Consensus.Members;

/// <summary>
/// The identity of this member. Its rank is found by looking up the address in the monmap; the name detects that its address has
/// changed.
/// </summary>
/// <param name="Commands">
/// The encoded descriptions of the commands that this member supports. They are sent with its victory message.
/// </param>
public sealed record QuorumIdentity(Guid Fsid, string Name, string Address, MemberTraits Traits, byte[] Commands);
