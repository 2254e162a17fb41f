namespace MgrPlatform.Cli.Dev;

/// <summary>Prints one line per change, for output that is not a terminal.</summary>
internal sealed class PlainStartProgress(DevTerminal terminal) : IStartProgress
{
    public void Show(ModuleLine module) => terminal.Print(module);

    public void Close()
    {
        // Later changes are printed in the same way.
    }

    public Task RunAsync(Func<Task> start) => start();
}
