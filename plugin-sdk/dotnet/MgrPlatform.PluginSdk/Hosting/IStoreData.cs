using System.Collections.Immutable;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>What a <see cref="ModuleStore"/> reads and writes: the module's copy of its store, or a transaction on top of that.</summary>
internal interface IStoreData
{
    string? Get(string key);

    /// <summary>The empty prefix gives all pairs without copying them.</summary>
    ImmutableSortedDictionary<string, string> WithPrefix(string prefix);

    /// <summary>A null value removes the key.</summary>
    Task WriteAsync(string key, string? value, CancellationToken cancellationToken);

    Task<T> TransactAsync<T>(Func<IStoreData, Task<T>> work, CancellationToken cancellationToken);
}
