using Microsoft.AspNetCore.Mvc;
using OrderService.Locks;
using QuorumLock;
using StackExchange.Redis;

namespace OrderService.Controllers;

[ApiController]
[Route("api/stock/{product}")]
public sealed class StockController(IDistributedLockService locks, Shop shop, PaymentProvider payments) : ControllerBase
{
    [HttpGet]
    public async Task<long> Get(string product) => await shop.StockAsync(product);

    /// <summary>Sells one item. 409: sold out. 429: others buy it just now. 503: the lock is lost or unavailable, and nothing
    /// is sold. After these two, ask again. A request that repeats the Idempotency-Key of an order gets that order.</summary>
    [HttpPost("deduct")]
    public async Task<IActionResult> Deduct(
        string product, [FromHeader(Name = "Idempotency-Key")] string? request, CancellationToken cancel)
    {
        try
        {
            return await this.DeductUnderLockAsync(product, request, cancel);
        }
        catch (Exception error) when (error is QuorumLockException or RedisException or RedisTimeoutException)
        {
            return this.Unavailable("locks are unavailable");
        }
    }

    private async Task<IActionResult> DeductUnderLockAsync(string product, string? request, CancellationToken cancel)
    {
        await using var held = await locks.AcquireAsync(
            $"stock:{product}", expiry: TimeSpan.FromSeconds(10), wait: TimeSpan.FromSeconds(3), cancel);
        if (held is null)
        {
            this.Response.Headers.RetryAfter = "1";
            return this.StatusCode(StatusCodes.Status429TooManyRequests);
        }
        try
        {
            if (await shop.ClaimAsync(product, held.FencingToken, held.Lost) is not { } stock)
            {
                return this.Unavailable("a later holder has the product");
            }
            // The database remembers requests, because a lock lasts at most max_ttl.
            if (request is not null && await shop.EarlierOrderAsync(product, request) is { } earlier)
            {
                return this.Ok(earlier);
            }
            if (stock == 0)
            {
                return this.Conflict("sold out");
            }
            await payments.ChargeAsync(held.Lost); // a real shop gives the money back if no order follows
            return await shop.SellAsync(product, request, stock - 1, held.FencingToken, held.Lost) is { } order
                ? this.Ok(order)
                : this.Unavailable("a later holder has the product");
        }
        catch (OperationCanceledException) when (held.Lost.IsCancellationRequested)
        {
            return this.Unavailable("the lock is lost");
        }
    }

    private ObjectResult Unavailable(string reason) => this.StatusCode(StatusCodes.Status503ServiceUnavailable, reason);
}
