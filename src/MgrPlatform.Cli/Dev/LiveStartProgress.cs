using MgrPlatform.Commands;
using Spectre.Console;

namespace MgrPlatform.Cli.Dev;

/// <summary>A table that is redrawn while modules start, and stays on the screen afterwards.</summary>
internal sealed class LiveStartProgress(IAnsiConsole console, DevTerminal terminal) : IStartProgress
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, ModuleLine> _modules = new(StringComparer.Ordinal);
    private LiveDisplayContext? _display;
    private bool _isClosed;

    public void Show(ModuleLine module)
    {
        lock (_gate)
        {
            if (!_isClosed)
            {
                _modules[module.Name] = module;
                _display?.UpdateTarget(Render());
                return;
            }
        }

        terminal.Print(module);
    }

    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
        }
    }

    public Task RunAsync(Func<Task> start) => console.Live(Render()).StartAsync(async display =>
    {
        lock (_gate)
        {
            _display = display;
        }

        try
        {
            await start();
        }
        finally
        {
            lock (_gate)
            {
                display.UpdateTarget(Render());
                _display = null;
                _isClosed = true;
            }
        }
    });

    /// <summary>Always at least two lines, because Spectre overwrites the previous line when it redraws a single one.</summary>
    private Rows Render()
    {
        var table = new Table().NoBorder().HideHeaders().AddColumns("", "", "", "");
        foreach (var module in _modules.Values)
        {
            var (sign, colour) = module.Severity switch
            {
                ModuleSeverity.Good => ("ok", "green"),
                ModuleSeverity.Quiet => ("--", "grey"),
                ModuleSeverity.Bad => ("!!", "red"),
                _ => ("..", "yellow"),
            };
            var reason = Markup.Escape(ControlCharacters.ReplaceKeepingLines(module.Reason));
            table.AddRow(
                new Markup($"[{colour}]{sign}[/]"),
                new Markup(Markup.Escape(module.Name)),
                new Markup($"[grey]{Markup.Escape(module.Kind)}[/]"),
                new Markup($"[{colour}]{Markup.Escape(module.State)}[/]{(reason.Length == 0 ? "" : ": " + reason)}"));
        }

        return new Rows(_modules.Count == 0 ? new Markup("[yellow]..[/] modules") : table, new Text(" "));
    }
}
