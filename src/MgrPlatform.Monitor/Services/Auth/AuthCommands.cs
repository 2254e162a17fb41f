using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Auth;

/// <summary>The <c>auth …</c> commands.</summary>
internal static class AuthCommands
{
    public static IReadOnlyList<MonitorCommand> Of(AuthService auth) => new CommandHandlers()
        .Read("auth export", call => Export(auth, call))
        .Read("auth get", call => Get(auth, call))
        .Read("auth get-key", call => Key(auth, call))
        .Read("auth print-key", call => Key(auth, call))
        .Read("auth print_key", call => Key(auth, call))
        .Read("auth list", call => List(auth, call))
        .Read("auth ls", call => List(auth, call))
        .SlowRead("auth dump-keys", call => KeyDump.Snapshot(auth, call))
        .Write("auth import", call => Import(auth, call))
        .Write("auth add", call => Add(auth, call))
        .Write("auth get-or-create-key", call => GetOrCreate(auth, call, keyOnly: true))
        .Write("auth get-or-create", call => GetOrCreate(auth, call, keyOnly: false))
        .Write("fs authorize", call => AuthorizeFs(auth, call))
        .Write("auth caps", call => SetCaps(auth, call))
        .Write("auth rotate", call => Rotate(auth, call))
        .Write("auth del", call => Remove(auth, call))
        .Write("auth rm", call => Remove(auth, call))
        .Commands;

    private static CommandResult Export(AuthService auth, CommandCall call)
    {
        if (!call.Arguments.Has("entity"))
        {
            return Show(auth, call, Listed(auth), "exported master keyring");
        }

        var (name, entity) = Existing(auth, call);
        return Show(auth, call, [new(name, entity)], $"export auth(key={entity.Key.ToBase64()})");
    }

    private static CommandResult Get(AuthService auth, CommandCall call)
    {
        var (name, entity) = Existing(auth, call);
        return Show(auth, call, [new(name, entity)], $"exported keyring for {name}");
    }

    private static CommandResult Key(AuthService auth, CommandCall call)
    {
        var name = NameForRead(call);
        var entity = auth.Keys.Entities.GetValueOrDefault(name)
            ?? throw new CommandException(Errno.NotFound, $"don't have {name}");
        return call.IsPlain
            ? CommandResult.Success(entity.Key.ToBase64())
            : call.Json(json =>
            {
                json.WriteStartObject();
                json.WriteString("key", entity.Key.ToBase64());
                json.WriteEndObject();
            });
    }

    private static CommandResult List(AuthService auth, CommandCall call)
    {
        if (!call.IsPlain)
        {
            return call.Json(json =>
            {
                json.WriteStartObject();
                WriteEntities(json, "auth_dump", Listed(auth));
                json.WriteEndObject();
            });
        }

        var output = OutputBuffer.Collect(text =>
        {
            foreach (var (name, entity) in Listed(auth))
            {
                text.Append($"{name.Type.ToName()}.{name.Id}\n\tkey: {entity.Key.ToBase64()}\n");
                foreach (var (service, caps) in entity.Caps.SortedByKey())
                {
                    text.Append($"\tcaps: [{service}] {caps}\n");
                }
            }
        });
        return new CommandResult(0, output, "installed auth entries:\n");
    }

    // The mon. key belongs to the monitors' keyring files. It is shown only when it is requested by name, and cannot be removed.
    private static IEnumerable<KeyValuePair<EntityName, EntityAuth>> Listed(AuthService auth) =>
        auth.Keys.Entities.Where(static entity => entity.Key.Type != EntityType.Monitor);

    private static CommandOutcome Import(AuthService auth, CommandCall call)
    {
        if (call.Input.Length == 0)
        {
            throw new CommandException(Errno.Invalid, "auth import: no data supplied");
        }

        var entries = ReadKeyring(call);
        foreach (var (name, entity) in entries)
        {
            if (entity.Caps.Count == 0)
            {
                throw new CommandException(Errno.Invalid, $"auth import: no caps supplied for entity {name}");
            }

            CheckType(auth, entity.Key);
            if (name == call.Session.Name)
            {
                CapsCheck.CheckFile(entity.Caps); // With invalid caps, the caller would lock itself out.
            }
        }

        foreach (var (name, entity) in entries)
        {
            auth.Set(name, entity);
        }

        // One bad entry must not keep a backup from being restored.
        var capsError = entries.SelectMany(CapsCheck.FindErrors).FirstOrDefault();
        return CommandOutcome.AfterCommit(
            "imported keyring" + (capsError is null ? "" : $"; warning: invalid caps grant no access: {capsError}"));
    }

    private static CommandOutcome Add(AuthService auth, CommandCall call)
    {
        var name = Name(call);
        var given = call.Input.Length == 0 ? null
            : ReadKeyring(call).Where(entry => entry.Key == name).Select(static entry => entry.Value).FirstOrDefault()
                ?? throw new CommandException(Errno.Invalid, $"unable to find key for {name} in input keyring");
        var caps = Caps(call, given?.Caps);
        if (auth.FindPending(name) is { } existing)
        {
            if (given is not null && given.Key != existing.Key)
            {
                throw new CommandException(Errno.Invalid, $"entity {name} exists but key does not match");
            }

            // Unlike the get-or-create commands, this one also rejects caps for a service that was not requested.
            if ((Mismatch(existing, caps) ?? existing.Caps.Keys.Except(caps.Keys).FirstOrDefault()) is { } service)
            {
                throw new CommandException(Errno.Invalid, $"entity {name} exists but cap {service} does not match");
            }

            return WhenCommitted(auth, name, existing, CommandResult.Done);
        }

        CapsCheck.Check(Caps(call, null));
        CapsCheck.CheckFile(caps);
        if (given is not null)
        {
            CheckType(auth, given.Key);
        }

        auth.Set(name, new EntityAuth(given?.Key ?? auth.NewKey(WantedType(call)), caps));
        return CommandOutcome.AfterCommit(CommandResult.FromStatus($"added key for {name}"));
    }

    private static CommandOutcome GetOrCreate(AuthService auth, CommandCall call, bool keyOnly)
    {
        var name = Name(call);
        var caps = Caps(call, null);
        if (auth.FindPending(name) is { } existing)
        {
            if (Mismatch(existing, caps) is { } service)
            {
                throw new CommandException(Errno.Invalid, $"key for {name} exists but cap {service} does not match");
            }

            return WhenCommitted(auth, name, existing, Created(call, name, existing, keyOnly));
        }

        CapsCheck.Check(caps);
        var entity = new EntityAuth(auth.NewKey(WantedType(call)), caps);
        auth.Set(name, entity);
        return CommandOutcome.AfterCommit(Created(call, name, entity, keyOnly));
    }

    /// <summary>
    /// Replies at once if the entity is committed, and otherwise after the commit. A client must never get an uncommitted key.
    /// </summary>
    private static CommandOutcome WhenCommitted(AuthService auth, EntityName name, EntityAuth entity, CommandResult result) =>
        auth.Keys.Entities.TryGetValue(name, out var committed) && committed == entity
            ? CommandOutcome.Reply(result)
            : CommandOutcome.AfterCommit(result);

    private static CommandOutcome SetCaps(AuthService auth, CommandCall call)
    {
        var name = Name(call);
        var entity = auth.FindPending(name) ?? throw new CommandException(Errno.NotFound, $"couldn't find entry {name}");
        var caps = Caps(call, null);
        CapsCheck.Check(caps);
        auth.Set(name, entity with { Caps = caps });
        return CommandOutcome.AfterCommit(CommandResult.FromStatus($"updated caps for {name}"));
    }

    private static CommandOutcome AuthorizeFs(AuthService auth, CommandCall call)
    {
        var text = call.Arguments.String("entity");
        if (!EntityName.TryParse(text, out var name))
        {
            throw new CommandException(Errno.Invalid, "bad entity name");
        }

        var caps = FsAuthorize.Caps(
            auth.Filesystems, call.Arguments.String("filesystem"), call.Arguments.Strings("caps"));
        if (auth.FindPending(name) is { } existing)
        {
            return Mismatch(existing, caps) is null
                ? WhenCommitted(auth, name, existing, Authorized(call, name, existing))
                : throw new CommandException(
                    Errno.Invalid,
                    $"{name} already has fs capabilities that differ from those supplied. To generate a new auth key for {name}, first "
                    + $"remove {name} from configuration files, execute 'ceph auth rm {name}', then execute this command again.");
        }

        var entity = new EntityAuth(auth.NewKey(WantedType(call)), caps);
        auth.Set(name, entity);
        return CommandOutcome.AfterCommit(Authorized(call, name, entity));
    }

    private static CommandResult Authorized(CommandCall call, EntityName name, EntityAuth entity) =>
        Created(call, name, entity, keyOnly: false);

    private static CommandOutcome Rotate(AuthService auth, CommandCall call)
    {
        var name = Name(call);
        var entity = auth.FindPending(name) ?? throw new CommandException(Errno.NotFound, $"entity {name} does not exist");
        var key = auth.NewKey(WantedType(call));
        var isMonitors = name.Type == EntityType.Monitor;
        var rotated = entity with { Key = isMonitors ? auth.PrepareMonitorKey(key, entity.Key) : key, PendingKey = null };
        auth.Set(name, rotated);
        var advice = isMonitors
            ? "on each monitor, run 'ceph auth get mon. -o DATA/keyring' and restart it; until then it accepts the old key"
            : "";
        return CommandOutcome.AfterCommit(Show(auth, call, [new(name, rotated)], advice));
    }

    private static CommandOutcome Remove(AuthService auth, CommandCall call)
    {
        var name = Name(call);
        if (name.Type == EntityType.Monitor || auth.FindPending(name) is null)
        {
            return CommandOutcome.Reply(CommandResult.FromStatus($"entity {name} does not exist"));
        }

        auth.Remove(name);
        return CommandOutcome.AfterCommit(CommandResult.FromStatus("updated"));
    }

    // Ceph's error message for a bad name differs between read and write commands.
    public static EntityName Name(CommandCall call, string errorMessage = "bad entity name") =>
        EntityName.TryParse(call.Arguments.String("entity"), out var name) ? name : throw new CommandException(Errno.Invalid, errorMessage);

    private static EntityName NameForRead(CommandCall call) => Name(call, $"invalid entity_auth {call.Arguments.String("entity")}");

    private static (EntityName Name, EntityAuth Entity) Existing(AuthService auth, CommandCall call)
    {
        var name = NameForRead(call);
        return auth.Keys.Entities.TryGetValue(name, out var entity)
            ? (name, entity)
            : throw new CommandException(Errno.NotFound, $"failed to find {name} in keyring");
    }

    private static KeyType? WantedType(CommandCall call) => call.Arguments.Find("key_type") switch
    {
        null or "preferred" => null,
        "aes" => KeyType.Aes,
        "aes256k" => KeyType.Aes256k,
        var other => throw new CommandException(Errno.Invalid, $"unknown key type {other}"),
    };

    private static void CheckType(AuthService auth, CephxKey key)
    {
        if (!auth.MayCreate(key.Type))
        {
            throw new CommandException(Errno.Invalid, $"creating key with insecure key type (\"{key.Type.ToName()}\") not allowed");
        }
    }

    /// <summary>Returns the first requested service for which the entity has other caps or none.</summary>
    private static string? Mismatch(EntityAuth existing, IReadOnlyDictionary<string, string> caps)
    {
        foreach (var (service, text) in caps)
        {
            if (!existing.Caps.TryGetValue(service, out var has) || has != text)
            {
                return service;
            }
        }

        return null;
    }

    /// <summary>Parses the command's <c>caps</c> argument, which is a list of pairs of a service and its caps.</summary>
    private static IReadOnlyDictionary<string, string> Caps(CommandCall call, IReadOnlyDictionary<string, string>? fallback)
    {
        var arguments = call.Arguments.Strings("caps");
        if (arguments.Length % 2 != 0)
        {
            throw new CommandException(Errno.Invalid, "bad capabilities request; odd number of arguments");
        }

        if (arguments.Length == 0 && fallback is not null)
        {
            return fallback;
        }

        var caps = new SortedDictionary<string, string>(StringComparer.Ordinal);
        for (var i = 0; i < arguments.Length; i += 2)
        {
            caps[arguments[i]] = arguments[i + 1];
        }

        return caps;
    }

    private static IReadOnlyList<KeyValuePair<EntityName, EntityAuth>> ReadKeyring(CommandCall call)
    {
        try
        {
            return AuthKeyring.Parse(call.Input.Span);
        }
        catch (FormatException error)
        {
            throw new CommandException(Errno.Invalid, $"error decoding keyring: {error.Message}");
        }
    }

    public static CommandResult Created(CommandCall call, EntityName name, EntityAuth entity, bool keyOnly)
    {
        if (call.IsPlain)
        {
            if (keyOnly)
            {
                return CommandResult.Success(entity.Key.ToBase64() + "\n");
            }

            var text = new StringBuilder();
            AuthKeyring.Append(text, name, entity, withCaps: false);
            return CommandResult.Success(text.ToString());
        }

        return keyOnly
            ? call.Json(json =>
            {
                json.WriteStartObject();
                json.WriteString("key", entity.Key.ToBase64());
                json.WriteEndObject();
            })
            : call.Json(json => WriteList(json, [new(name, entity)]));
    }

    private static CommandResult Show(
        AuthService auth, CommandCall call, IEnumerable<KeyValuePair<EntityName, EntityAuth>> entities, string status)
    {
        if (!call.IsPlain)
        {
            return call.Json(json => WriteList(json, entities), status);
        }

        var text = new StringBuilder();
        foreach (var (name, entity) in entities)
        {
            AuthKeyring.Append(text, name, entity);
        }

        return CommandResult.Success(text.ToString(), status);
    }

    private static void WriteEntities(Utf8JsonWriter json, string name, IEnumerable<KeyValuePair<EntityName, EntityAuth>> entities)
    {
        json.WritePropertyName(name);
        WriteList(json, entities);
    }

    private static void WriteList(Utf8JsonWriter json, IEnumerable<KeyValuePair<EntityName, EntityAuth>> entities)
    {
        json.WriteStartArray();
        foreach (var (name, entity) in entities)
        {
            json.WriteStartObject();
            json.WriteString("entity", name.ToString());
            json.WriteString("key", entity.Key.ToBase64());
            if (entity.PendingKey is { } pending)
            {
                json.WriteString("pending_key", pending.ToBase64());
            }

            json.WriteStartObject("caps");
            foreach (var (service, caps) in entity.Caps.SortedByKey())
            {
                json.WriteString(service, caps);
            }

            json.WriteEndObject();
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
