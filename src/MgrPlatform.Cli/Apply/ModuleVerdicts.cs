namespace MgrPlatform.Cli.Apply;

/// <summary>Finds out whether the enabled modules work. One that does not fails the command, but not the entries after it.</summary>
internal sealed class ModuleVerdicts(ModuleClient client, ApplyReport report)
{
    private readonly List<WantedModule> _awaited = [];

    /// <summary>Waits only for the module's start, so that the modules prove themselves at the same time.</summary>
    public async Task AddAsync(WantedModule wanted)
    {
        var info = await client.FindSettledAsync(wanted);
        if (info is not { State: "running", Condition: not "outdated" } && report.HasChanged(wanted.Name))
        {
            // The change may have removed the cause, but a failed module is not always loaded again at once.
            await client.SendAsync(ModuleClient.Command("module reload", wanted));
            await client.FindSettledAsync(wanted);
        }

        _awaited.Add(wanted);
    }

    public async Task ConcludeAsync()
    {
        foreach (var wanted in _awaited)
        {
            if (await client.SendAsync(ModuleClient.Command("module wait", wanted)) is { IsSuccess: false } verdict)
            {
                report.Problems.Add(new ApplyException(wanted.Line, verdict.Status.TrimEnd()));
            }
        }
    }
}
