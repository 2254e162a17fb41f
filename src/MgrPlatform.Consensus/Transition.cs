namespace MgrPlatform.Consensus;

/// <summary>A role change that is applied at the end of a step. If several are requested, the highest value wins.</summary>
internal enum Transition
{
    None,
    Elect,
    Bootstrap,
}
