namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>What the cluster remembers of a module whose package was removed. The record's name is the module's.</summary>
/// <param name="Requests">See <see cref="Installation.Requests"/>.</param>
internal sealed record RemovedPackage(int Format, string[] Requests)
{
    public const int CurrentFormat = 1;
}
