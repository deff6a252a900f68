namespace Daybook.MediatR;

/// <summary>A MediatR request that carries its own command id, so that it takes effect only once if a client retries it.</summary>
/// <remarks>
/// Implement it explicitly, because the id is not part of the command's content. Other requests get a new id each time they are sent,
/// except in a reaction or a notification handler.
/// </remarks>
public interface IIdentifiedCommand
{
    /// <summary>The command's id, which must be the same for every retry, such as <c>CommandId.From("deposit", key)</c>.</summary>
    CommandId CommandId { get; }
}
