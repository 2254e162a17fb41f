namespace MgrPlatform.Cli.Dev;

/// <summary>Shows the modules as they start: as a live table on a terminal, and otherwise as one line per change.</summary>
internal interface IStartProgress
{
    void Show(ModuleLine module);

    /// <summary>Startup is complete. Later changes are printed as events.</summary>
    void Close();

    /// <summary>Runs <paramref name="start"/> while the progress is shown.</summary>
    Task RunAsync(Func<Task> start);
}
