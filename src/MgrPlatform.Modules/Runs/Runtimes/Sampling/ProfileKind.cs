namespace MgrPlatform.Modules.Runs.Runtimes.Sampling;

internal enum ProfileKind
{
    Stacks,
    Cpu,
    Memory,
}
