import { Wallet } from "@/wallet.entity"
import { Controller, Injectable, Module, ParseBoolPipe, Post, Query } from "@nestjs/common"
import { NestFactory } from "@nestjs/core"
import { InjectRepository, TypeOrmModule } from "@nestjs/typeorm"
import { Server } from "node:http"
import { Repository } from "typeorm"

@Injectable()
class WalletService {
  constructor(@InjectRepository(Wallet) private readonly wallets: Repository<Wallet>) {}

  async deposit(isFixed: boolean): Promise<unknown> {
    if (isFixed) return await this.wallets.increment({ id: 1 }, "balance", 10)
    const { balance } = await this.wallets.findOneByOrFail({ id: 1 })
    return await this.wallets.update(1, { balance: balance + 10 }) // lost update
  }
}

@Controller()
class WalletController {
  constructor(private readonly service: WalletService) {}

  @Post("deposits")
  async deposit(@Query("fixed", ParseBoolPipe) isFixed: boolean): Promise<void> {
    await this.service.deposit(isFixed)
  }
}

@Module({
  imports: [
    TypeOrmModule.forRoot({ type: "postgres", url: process.env["DATABASE_URL"], entities: [Wallet] }),
    TypeOrmModule.forFeature([Wallet]),
  ],
  controllers: [WalletController],
  providers: [WalletService],
})
class AppModule {} // oxlint-disable-line typescript/no-extraneous-class -- its decorator defines it

export const createServer = async (): Promise<Server> => {
  const app = await NestFactory.create(AppModule, { logger: false, abortOnError: false })
  return (await app.init()).getHttpServer()
}
