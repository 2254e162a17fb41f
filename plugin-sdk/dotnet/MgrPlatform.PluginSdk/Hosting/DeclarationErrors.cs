namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>Collects the mistakes in a module's declarations, so that one failed load reports them all.</summary>
internal sealed class DeclarationErrors
{
    private const int MaxListed = 20;

    private readonly List<ModuleCallException> _errors = [];

    public void Add(ModuleCallException error)
    {
        // A method that is both a command and a route is checked twice.
        if (!_errors.Exists(known => known.Message == error.Message))
        {
            _errors.Add(error);
        }
    }

    /// <summary>Runs a check, and keeps the mistake that it throws.</summary>
    public void Collect(Action check)
    {
        try
        {
            check();
        }
        catch (ModuleCallException error)
        {
            Add(error);
        }
    }

    /// <exception cref="ModuleCallException">There is a mistake.</exception>
    public void ThrowIfAny()
    {
        if (_errors is [var only])
        {
            throw only;
        }

        if (_errors is [var first, ..])
        {
            var listed = string.Join('\n', _errors.Take(MaxListed).Select(static error => error.Message));
            throw new ModuleCallException(first.Errno, $"the module's declarations have {_errors.Count} mistakes:\n{listed}");
        }
    }
}
