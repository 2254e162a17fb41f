namespace MgrPlatform.Modules.Runtimes.Sampling;

internal enum ProfileKind
{
    Stacks,
    Cpu,
    Memory,
}
