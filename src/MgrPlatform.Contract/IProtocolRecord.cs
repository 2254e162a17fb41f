using System.Text.Json;

namespace MgrPlatform.Contract;

/// <summary>An object of the runner protocol that the host writes.</summary>
public interface IProtocolRecord
{
    void WriteMembers(Utf8JsonWriter json);
}
