using System.Security.Cryptography;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>
/// Identifies a request across retries and monitors. A client keeps its global ID across reconnects and resends unanswered requests with
/// the same number. The command is part of the identity, so that a client that restarts its numbering does not match its old requests.
/// </summary>
/// <param name="Fingerprint">A hash of the request's contents.</param>
internal readonly record struct RequestIdentity(EntityName Name, ulong GlobalId, ulong TransactionId, ulong Fingerprint)
    : IWireType<RequestIdentity>
{
    public static int MinimumSize => EntityName.MinimumSize + (3 * sizeof(ulong));

    /// <summary>Returns null for idempotent requests, and for clients that have no global ID or do not number their requests.</summary>
    public static RequestIdentity? Of(MonitorOperation operation)
    {
        if (operation.Session.GlobalId == 0 || operation.TransactionId == 0)
        {
            return null;
        }

        var writer = new WireWriter();
        switch (operation.Message)
        {
            case MMonCommand command:
                writer.WriteList(command.Command, Codecs.String);
                break;
            case MPoolOp change:
                writer.WriteUInt32(change.Pool);
                writer.WriteUInt32(change.Operation);
                writer.WriteUInt64(change.SnapId);
                writer.WriteString(change.Name);
                break;
            default:
                return null;
        }

        writer.WriteUInt32((uint)operation.Message.Kind.Type);
        writer.WriteBytes(operation.Message.Data.Span);
        var digest = new WireReader(SHA256.HashData(writer.WrittenMemory.Span));
        return new RequestIdentity(operation.Session.Name, operation.Session.GlobalId, operation.TransactionId, digest.ReadUInt64());
    }

    public static RequestIdentity Decode(ref WireReader reader)
    {
        var name = reader.Read<EntityName>();
        var globalId = reader.ReadUInt64();
        var transaction = reader.ReadUInt64();
        return new RequestIdentity(name, globalId, transaction, reader.ReadUInt64());
    }

    public void Encode(WireWriter writer)
    {
        writer.Write(Name);
        writer.WriteUInt64(GlobalId);
        writer.WriteUInt64(TransactionId);
        writer.WriteUInt64(Fingerprint);
    }
}
