using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Declarations;

namespace MgrPlatform.Modules.Runs.Secrets;

/// <summary>
/// The values of secret options. They are in the monitors' key-value store, which <c>mon 'allow r'</c> cannot read, and not in the
/// configuration database. Safe from any thread.
/// </summary>
internal sealed class ModuleSecrets(IModuleBackend backend)
{
    public const string Prefix = "mgr/.secrets/";

    private volatile View? _view;

    /// <summary>The backend's options with the secrets on top, for the modules that own them. Never show or log these.</summary>
    public KeySnapshot GetOptions() => Current.Merged;

    private View Current
    {
        get
        {
            var (store, plain) = (backend.Store, backend.Options);
            return _view is { } view && view.Plain == plain && view.IsCurrent(store) ? view : _view = new View(store, plain);
        }
    }

    /// <summary>The key of the option that a key of the store holds; null for any other key.</summary>
    public static string? OptionKeyOf(string storeKey) =>
        storeKey.StartsWith(Prefix, StringComparison.Ordinal) ? StoreKey.Root + storeKey[Prefix.Length..] : null;

    public StoredSecret? Find(string module, string option) => Current.Secrets.GetValueOrDefault(StoreKey.Of(module, option));

    /// <summary>A stored secret stays one after a rollback to a version that did not mark the option.</summary>
    /// <param name="option">It may begin with a manager's name and a slash.</param>
    public bool IsSecret(string module, ModuleDeclarations? declarations, string option)
    {
        var name = option[(option.LastIndexOf('/') + 1)..];
        return Find(module, option) is not null || Find(module, name) is not null
            || (declarations?.Options.Any(declared => declared.IsSecret && declared.Name == name) ?? false);
    }

    /// <summary>The keys under which the configuration database has a value for a secret option, for all managers or for one.</summary>
    public IEnumerable<string> ExposedKeys(string module, string option) => backend.Options.Below(StoreKey.PrefixOf(module))
        .Where(pair => pair.Key == option || pair.Key.EndsWith($"/{option}", StringComparison.Ordinal))
        .Select(pair => StoreKey.Of(module, pair.Key));

    /// <summary>Every value that must not appear in the module's logs.</summary>
    public IEnumerable<string> ValuesOf(string module, ModuleDeclarations declarations)
    {
        var view = Current;
        var stored = view.Secrets.Where(secret => secret.Key.StartsWith(StoreKey.PrefixOf(module), StringComparison.Ordinal));
        var exposed = declarations.Options.Where(static option => option.IsSecret)
            .Select(option => view.Plain.GetValueOrDefault(StoreKey.Of(module, option.Name)));
        return stored.Select(static secret => secret.Value.Value).Concat(exposed.OfType<string>());
    }

    /// <summary>The commands that replace an invalid value.</summary>
    /// <param name="section">The section of the configuration database that has the value.</param>
    /// <param name="isNewCode">The monitors may still have another declaration, and then refuse a valid value without --force.</param>
    public string AdviseOn(InvalidOption option, string section, bool isNewCode)
    {
        var secret = $"{option.Module} {option.Name}";
        if (Find(option.Module, option.Name) is not null)
        {
            return $"replace it with 'ceph module secret set {secret} -i FILE', or remove it with 'ceph module secret rm {secret}'";
        }

        var removal = $"remove it with 'ceph config rm {section} {option.Key}'";
        var force = isNewCode ? " --force" : "";
        return option.IsSecret ? removal : $"correct it with 'ceph config set {section} {option.Key} VALUE{force}', or {removal}";
    }

    /// <summary>Stores or (null) removes a secret, and then removes the option's value from the configuration database.</summary>
    public async Task SetAsync(string module, string option, string? value, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var secret = value is null ? null : new StoredSecret(StoredSecret.CurrentFormat, value, now);
        await StoredSecret.Records.PutAsync(backend, $"{module}/{option}", secret, cancellationToken);
        foreach (var key in ExposedKeys(module, option).ToList())
        {
            await backend.SetOptionAsync(key, null, cancellationToken);
        }
    }

    private sealed class View
    {
        private volatile KeySnapshot _store;

        public View(KeySnapshot store, KeySnapshot plain)
        {
            _store = store;
            Plain = plain;
            Merged = plain;
            foreach (var (name, secret) in StoredSecret.Records.List(store))
            {
                Secrets[StoreKey.Root + name] = secret;
                Merged = Merged.With(StoreKey.Root + name, secret.Value);
            }
        }

        public KeySnapshot Plain { get; }

        public KeySnapshot Merged { get; }

        public Dictionary<string, StoredSecret> Secrets { get; } = new(StringComparer.Ordinal);

        /// <summary>A change of other keys does not outdate the view.</summary>
        public bool IsCurrent(KeySnapshot store)
        {
            if (!store.IsSameBelow(_store, Prefix))
            {
                return false;
            }

            _store = store;
            return true;
        }
    }
}
