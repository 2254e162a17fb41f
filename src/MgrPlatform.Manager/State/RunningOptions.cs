namespace MgrPlatform.Manager.State;

/// <summary>The options that a manager runs with, which change while it does. For any thread.</summary>
public sealed class RunningOptions(CephOptions first)
{
    private readonly Lock _lock = new();
    private CephOptions _current = first;

    public CephOptions Current => Volatile.Read(ref _current);

    /// <summary>They are others now. Called from any thread, and again for the newest when two changes meet.</summary>
    public event Action? Changed;

    public void SetMonitors(IEnumerable<KeyValuePair<string, string>> monitors) => Change(options => options.With(monitors));

    public void SetCatalog(OptionCatalog catalog) => Change(options => options.With(catalog));

    /// <inheritdoc cref="CephOptions.WithOverride"/>
    public void Override(string name, string? value) => Change(options => options.WithOverride(name, value));

    private void Change(Func<CephOptions, CephOptions> change)
    {
        lock (_lock)
        {
            Volatile.Write(ref _current, change(_current));
        }

        Changed?.Invoke();
    }
}
