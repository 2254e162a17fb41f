namespace MgrPlatform.Modules.Control.Lifecycle.Calls;

/// <summary>The oldest command of a run, which the host has found to hang.</summary>
/// <param name="Started">The timestamp of its start, which identifies it.</param>
/// <param name="Callers">Its own caller, and those that wait behind it.</param>
internal sealed record HungCommand(string Name, long Started, TimeSpan Age, int Callers)
{
    /// <summary>It follows the module's name. It has whole minutes, because the monitors log each change of a health check.</summary>
    public string Describe(string module) =>
        $"has been running the command '{Name}' for {Math.Max(1, (int)Age.TotalMinutes)} min, "
        + $"and {(Callers == 1 ? "1 caller is" : $"{Callers} callers are")} waiting; "
        + $"'ceph module profile {module} stacks' shows where it hangs";
}
