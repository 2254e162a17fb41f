using MgrPlatform.Configuration;

namespace MgrPlatform.Manager.State;

/// <summary>The manager's current options, which can change at run time. Thread-safe.</summary>
public sealed class RunningOptions(ConfigSnapshot first)
{
    private readonly Lock _lock = new();
    private ConfigSnapshot _current = first;

    /// <summary>Starts with every option at its default.</summary>
    public RunningOptions()
        : this(new ConfigSnapshot(ManagerKeys.All))
    {
    }

    public ConfigSnapshot Current => Volatile.Read(ref _current);

    /// <summary>Raised on any thread after each change. With concurrent changes, handlers may see the newest values twice.</summary>
    public event Action? Changed;

    /// <summary>Raised once for each setting that becomes invalid or ineffective. Called from any thread.</summary>
    public event Action<ConfigNotice>? Noticed;

    /// <summary>Replaces the values from the monitors' configuration database. The options of modules are kept elsewhere.</summary>
    public void SetMonitors(IEnumerable<KeyValuePair<string, string>> monitors) => Change(config => config.With(
        ConfigLevel.Monitor, monitors.Where(static option => !option.Key.StartsWith("mgr/", StringComparison.Ordinal))));

    public void SetSchema(OptionSchema schema) => Change(config => config.With(schema));

    /// <summary>Sets a runtime override, or removes it if <paramref name="value"/> is null.</summary>
    public void Override(string name, string? value) => Change(config => config.With(ConfigLevel.Override, name, value));

    private void Change(Func<ConfigSnapshot, ConfigSnapshot> change)
    {
        ConfigSnapshot before, after;
        lock (_lock)
        {
            (before, after) = (_current, change(_current));
            Volatile.Write(ref _current, after);
        }

        Changed?.Invoke();
        foreach (var notice in ConfigReport.NewNotices(after, before))
        {
            Noticed?.Invoke(notice);
        }
    }
}
